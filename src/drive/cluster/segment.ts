/**
 * What the policies of a run see of TCP. With `calls`, a connect for which a program waits stands for
 * the write that follows it, so that dialing fails wherever the policy holds a message back.
 */
export type TcpView = 'segments' | 'writes' | 'calls';
