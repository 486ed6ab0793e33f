/** The maximum number of events per trace that the page keeps in memory. */
export const MAX_PAGE_EVENTS = 300_000;
