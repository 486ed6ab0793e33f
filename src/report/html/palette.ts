/**
 * The light, dark and print colours of the HTML report and the teaching page. All text has a
 * contrast ratio of at least 4.5.
 */

export const PALETTE = `
:root { color-scheme: light dark; --paper: #fff; --ink: #1b1b1f; --dim: #5c5f66; --line: #c9ccd1; \
--soft: #f3f4f6; --bad: #b3141d; --bad-soft: #fde8e8; --odd: #7a5200; --odd-soft: #fdf3d8; --good: #14692f; --link: #0b57d0; }
@media (prefers-color-scheme: dark) { :root { --paper: #16171a; --ink: #e8e8ea; --dim: #a3a7af; \
--line: #44474d; --soft: #212327; --bad: #ff8a85; --bad-soft: #46191b; --odd: #f2c25b; \
--odd-soft: #3d3012; --good: #7ad596; --link: #8ab8ff; } }
@media print { :root { color-scheme: light; --paper: #fff; --ink: #000; --dim: #444; --line: #999; \
--soft: #f3f4f6; --bad: #900; --bad-soft: #fde8e8; --odd: #5c3d00; --odd-soft: #fdf3d8; --good: #063; --link: #000; } }
`;
