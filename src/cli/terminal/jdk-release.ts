/** The one release of the JDK whose private parts the Java layer knows. */
export const JDK_RELEASE = '25';
