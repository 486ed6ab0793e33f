export { isFast } from './profiles.js';
