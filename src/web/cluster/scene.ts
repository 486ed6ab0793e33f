/**
 * Defines a scene: what the cluster picture shows at one step. A scene is plain text and knows no
 * protocol, so that traces, schedules and users' models share one picture.
 */

/** One part of a node's stored state, such as "promised: ballot 2". */
export interface SceneFact {
  readonly label: string;
  readonly text: string;
  /** True if the current step changed this part. */
  readonly isChanged?: boolean;
}

export interface SceneNode {
  /** The node's name, which is unique in the scene. */
  readonly id: string;
  readonly facts: readonly SceneFact[];
  /** True if the node takes the current step. */
  readonly isActive?: boolean;
  /** Says how the node has gone wrong, such as "went wrong in step 11". */
  readonly fault?: string | undefined;
}

/** The nodes of one role, which the picture draws side by side. */
export interface SceneGroup {
  readonly title: string;
  readonly nodes: readonly SceneNode[];
  /** Set if the senders are drawn below this group. Incoming messages are above it otherwise. */
  readonly hasMessagesBelow?: boolean;
  /** Set if no other group may stand beside this one. */
  readonly fillsRow?: boolean;
}

export interface SceneMessage {
  readonly from: string;
  readonly to: string;
  readonly text: string;
  /** A message is `delivered` or `lost` only in the step in which that happens. */
  readonly status: 'in flight' | 'delivered' | 'lost';
}

export interface Scene {
  readonly groups: readonly SceneGroup[];
  readonly messages: readonly SceneMessage[];
}

/** Identifies a message across steps. A scene has at most one message with each key. */
export const messageKeyOf = ({ from, to, text }: SceneMessage): string =>
  JSON.stringify([from, to, text]);

/** Marks the facts that differ from those of the previous step. */
export const markChanges = (
  previous: readonly SceneFact[],
  facts: readonly SceneFact[],
): SceneFact[] =>
  facts.map((fact) => ({
    ...fact,
    isChanged: !previous.some(({ label, text }) => label === fact.label && text === fact.text),
  }));
