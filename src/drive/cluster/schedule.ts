/** Schedules are defined with the reports, because the page reads them too. */
export * from '../../report/schedule/action-text.js';
export * from '../../report/schedule/schedule-file.js';
export * from '../../report/schedule/schedule.js';
