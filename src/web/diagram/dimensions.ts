/** The measures that the picture's code and its styles share. */

/** The shares of the width that the ballot table gives to its labels and its remarks. */
export const [LABEL_SHARE, REMARK_SHARE] = [0.12, 0.28];

/** The time that a message takes along its wire. */
export const TRAVEL_MS = 450;
