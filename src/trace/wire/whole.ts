export { isWhole } from './profiles.js';
