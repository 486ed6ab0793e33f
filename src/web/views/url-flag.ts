/**
 * Tests for a flag in the URL hash. `present` selects presentation mode, for projectors and
 * iframes, and `play` starts autoplay.
 */
export const hasUrlFlag = (flag: 'present' | 'play', hash = location.hash): boolean =>
  new URLSearchParams(hash.slice(1)).has(flag);
