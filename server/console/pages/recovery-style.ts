/** On a phone, the line limits keep the summary and its buttons within 844 px, whatever the plan contains. */
const approval = `
.recovery { max-width: 60rem; margin: 0 auto; }
.recovery h1, .plan-summary summary .answer { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden; }
.recovery .ask { margin: .5rem 0; }
.ask-head { display: flex; align-items: center; justify-content: space-between; gap: .5rem; margin-bottom: .4rem; }
.ask-head h2 { margin: 0; }
.ask-head .badge { flex: none; padding-block: .15rem; }
.plan-summary .row { border-top: 1px solid var(--edge); }
.plan-summary .row > :first-child { display: grid; grid-template-columns: 13rem minmax(0, 1fr) 6rem; gap: 0 1rem; padding: .55rem 0; font-weight: 400; list-style: none; }
.plan-summary summary::-webkit-details-marker { display: none; }
.plan-summary b { font-weight: 600; color: var(--quiet); }
.plan-summary summary .answer { -webkit-line-clamp: 3; }
.plan-summary [open] > summary .answer { display: block; }
.plan-summary .more { color: var(--link); font-size: .85rem; text-align: right; white-space: nowrap; }
.plan-summary .more::after { content: " ▾" / ""; }
.plan-summary [open] .more::after { content: " ▴" / ""; }
.plan-summary ul { margin: 0 0 .6rem 14rem; }
.plan-summary .unknown .answer { color: var(--warn); }
:is(#plan-deletions, #plan-irreversible):not(.none) b { color: var(--bad); }
.recovery .fold { border-bottom: 1px solid var(--edge); }
.recovery form.act textarea { max-width: none; }
.changed { display: none; }
.outdated .changed { display: block; position: sticky; top: 0; z-index: 1; max-width: none; }
@media (max-width: 44rem) {
  .recovery h1 { font-size: 1.05rem; }
  .plan-summary .row > :first-child { grid-template-columns: minmax(0, 1fr) auto; padding: .3rem 0; font-size: .875rem; line-height: 1.2rem; }
  .plan-summary b, .plan-summary .more { grid-row: 1; font-size: .8rem; }
  .plan-summary .answer { grid-column: 1 / -1; }
  :is(#plan-problem, #plan-downtime) .answer { -webkit-line-clamp: 2; }
  #plan-deletions .answer { -webkit-line-clamp: 4; }
  .plan-summary ul { margin-left: 0; font-size: .875rem; }
  .ask form.act { margin: .3rem 0 0; gap: .5rem; }
  .ask form.act label { font-size: .8rem; color: var(--quiet); }
  .ask form.act textarea { height: 2.75rem; }
  .ask form.act button { flex: 1; }
}
`;

const timeline = `
.run-status { margin-top: 1rem; }
.run-status dl { display: grid; grid-template-columns: 1fr 1fr; gap: .5rem 1rem; margin: 0; }
.run-status dl > :not(.time) { grid-column: 1 / -1; }
.run-status dt { color: var(--quiet); font-size: .85rem; }
.run-status dd { margin: 0; }
.run-status .time dd { font-size: 1.2rem; font-weight: 600; font-variant-numeric: tabular-nums; }
.run-steps, .run-children { list-style: none; max-width: none; margin: 0; padding: 0; }
.run-steps > li { position: relative; margin-left: .4rem; padding: 0 0 .9rem 1.2rem; border-left: 2px solid var(--edge); }
.run-steps > li:last-child { border-color: transparent; }
.run-steps > li::before { content: ""; position: absolute; left: calc(-.4rem - 1px); top: .3rem; width: .8rem; height: .8rem; border-radius: 50%; background: var(--warn-fill); }
.run-steps > .pending::before { background: var(--line); }
.run-steps > .done::before { background: var(--good-fill); }
.run-steps > .failed::before { background: var(--bad-fill); }
.run-steps > .running::before { background: var(--link); }
.run-steps > .running > .head > .title { font-weight: 600; }
.run-steps p, .run-children p { margin: .1rem 0 0; max-width: none; }
.recovery .head { display: flex; flex-wrap: wrap; justify-content: space-between; gap: .1rem 1rem; }
.recovery .state { color: var(--quiet); font-size: .85rem; font-variant-numeric: tabular-nums; }
.run-children > li { margin-top: .5rem; padding: .5rem .7rem; border: 1px solid var(--edge); border-radius: var(--radius); background: var(--surface); }
`;

export const recoveryStyle = approval + timeline;
