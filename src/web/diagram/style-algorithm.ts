/** The styles of the algorithm panel. */
export const ALGORITHM_STYLE = `
.algorithm { min-height: 0; display: flex; flex-direction: column; gap: .2rem; font-size: .875rem; line-height: 1.25; }
.algorithm h2 { margin: 0; font-size: 1em; }
.departure { margin: 0; padding: .1rem .5rem; border-left: .3rem solid var(--odd); background: var(--odd-soft); }
.algorithm .scroll { flex: 1 1 0; position: relative; border: 1px solid var(--line); border-radius: .4rem; }
.algorithm [aria-current] { background: var(--now); box-shadow: inset .3rem 0 0 var(--link); }
.algorithm summary { min-height: 24px; padding: .2rem .6rem; cursor: pointer; outline-offset: -3px; }
.algorithm [open] summary span { display: none; }
.algorithm ul { margin: 0; padding: 0 .4rem .3rem 1.8rem; font-size: .93em; }
.algorithm code { font-size: 1em; font-weight: 600; }
.algorithm .failed { background: var(--bad-soft); }
@media (max-width: 47.99rem) {
  .algorithm { font-size: .8125rem; }
}
@media print { .algorithm, .algorithm .scroll { display: block; } }
`;
