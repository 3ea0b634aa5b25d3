import { style as reportStyle } from '../../client/reports/html/page.ts';
import { recoveryStyle } from './pages/recovery-style.ts';

/** Extends the colours of the reports. Every tone has a contrast of at least 4.5:1 on its tint in both colour schemes. */
const tokens = `
:root { --radius: .6rem; --edge: #dde1e7; --surface: #fff; --brand: #d9480f; --top: #171b21; --on-top: #f1f3f6; --on-top-quiet: #b9c1cb;
  --good-tint: #e3f4e8; --bad-tint: #fde9e7; --warn-tint: #fdf1d8; --plain-tint: #eceef2; --shadow: 0 1px 2px rgb(20 23 27 / .07);
  --good-fill: #2b9150; --warn-fill: #c98300; --bad-fill: #d03a32; }
@media (prefers-color-scheme: dark) {
  :root { --edge: #303841; --surface: #1a1e24; --card: #242a32; --brand: #ff8a4c; --top: #0c0e11; --shadow: none;
    --good-tint: #16301f; --bad-tint: #3c1d1c; --warn-tint: #382a11; --plain-tint: #2a313a;
    --good-fill: #55bd76; --warn-fill: #e5a93f; --bad-fill: #ef7a74; }
}
`;

const frame = `
body { font-size: 15px; }
main { max-width: 76rem; padding: 1.5rem 1.25rem 3rem; }
h1 { font-size: 1.5rem; letter-spacing: -.015em; }
h2 { font-size: 1.1rem; border: 0; padding: 0; margin: 1.75rem 0 .6rem; }
:focus-visible { outline: 2px solid var(--link); outline-offset: 2px; }
.top { background: var(--top); color: var(--on-top); }
.top > div { display: flex; align-items: center; gap: .25rem; max-width: 76rem; height: 3rem; margin: 0 auto; padding: 0 1.25rem; }
.top a, .top summary, .top button.plain { color: var(--on-top-quiet); text-decoration: none; white-space: nowrap; font-size: .9rem; }
.top :focus-visible { outline-color: var(--on-top); outline-offset: -2px; }
.top a:hover, .top a[aria-current], .top summary:hover { color: var(--on-top); }
.top a.brand { display: flex; align-items: center; gap: .35rem; height: 3rem; margin-right: 1rem; color: var(--on-top); font-size: 1.05rem; font-weight: 700; }
.brand svg { width: 1.1rem; height: 1.3rem; margin: 0; fill: #ff8a4c; }
.top nav { display: flex; flex: 1; }
.top nav > a, .top summary { display: block; padding: 0 .7rem; line-height: 3rem; }
.top nav > a[aria-current] { box-shadow: inset 0 -3px #ff8a4c; }
.top form { display: flex; align-items: center; gap: .75rem; min-width: 0; font-size: .85rem; color: var(--on-top-quiet); }
.top form span { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.top form button { flex: none; }
.menu { display: none; position: relative; }
.menu summary { list-style: none; cursor: pointer; font-weight: 400; }
.menu summary::after { content: " ▾" / ""; }
.menu > div { position: absolute; right: 0; z-index: 2; width: 15rem; padding: .25rem 1rem; background: var(--top); border-radius: 0 0 var(--radius) var(--radius); }
.menu > div > a { display: block; line-height: 2.75rem; }
.menu form { justify-content: space-between; border-top: 1px solid #3d4650; }
.page-head { display: flex; flex-wrap: wrap; align-items: baseline; justify-content: space-between; gap: 0 1rem; }
.stale #live { opacity: .55; }
.offline { display: none; margin: 0; max-width: none; padding: .4rem 1rem; text-align: center; background: var(--warn-tint); color: var(--warn); }
.stale .offline { display: block; }
@media (max-width: 60rem) {
  .top nav > a.wide, .top > div > form { display: none; }
  .menu { display: block; margin-left: auto; }
}
@media (max-width: 44rem) {
  main { padding: .75rem .75rem 2rem; }
  h1 { font-size: 1.2rem; margin-bottom: .5rem; }
  h2 { font-size: 1rem; margin: 1rem 0 .4rem; }
  .top > div { padding: 0 .25rem 0 .75rem; }
  .top a.brand { margin-right: .25rem; }
  .top nav > a, .top summary { padding: 0 .45rem; }
}
@media (max-width: 23rem) { .top nav > a[href="/"] { display: none; } }
`;

/** Controls are sized for touch screens. */
const controls = `
form.act { display: flex; flex-wrap: wrap; gap: .6rem; margin: .75rem 0; }
form.act label, form.fields label { display: block; width: 100%; }
form.fields > *, form.fields details > label { margin: .9rem 0; }
input:not([type=checkbox]), select, textarea { display: block; width: 100%; max-width: 46rem; min-height: 2.75rem; padding: .5rem; font: inherit; font-size: 1rem;
  color: var(--text); background: var(--surface); border: 1px solid var(--wait); border-radius: .4rem; }
input[type=checkbox] { width: 1.5rem; height: 1.5rem; vertical-align: middle; margin: 0 .5rem 0 0; }
input[type=hidden] { display: none; }
button, a.button { display: inline-flex; align-items: center; justify-content: center; min-height: 2.75rem; min-width: 6rem; padding: .4rem 1.1rem;
  font: inherit; font-weight: 600; text-decoration: none; border-radius: .4rem; cursor: pointer; border: 1px solid var(--link); background: var(--surface); color: var(--link); }
button:hover, a.button:hover { filter: brightness(.95); }
button.main, a.button.main { background: var(--link); color: var(--ground); }
button.danger { border-color: var(--bad); color: var(--bad); }
button.small, a.button.small { min-height: 2rem; min-width: 0; padding: .1rem .7rem; font-size: .85rem; white-space: nowrap; }
button.plain { border: 0; min-width: 0; padding: .5rem 0; font-weight: 400; background: none; }
summary { cursor: pointer; padding: .5rem 0; font-weight: 600; }
.filters { display: grid; grid-template-columns: repeat(auto-fit, minmax(9rem, 1fr)); gap: .6rem; align-items: end; margin: .75rem 0 1rem; }
.filters label { font-size: .85rem; color: var(--quiet); min-width: 0; }
.filters label.check { display: flex; align-items: center; min-height: 2.75rem; }
.filters label.check input { flex: none; }
nav.pills { display: flex; flex-wrap: wrap; gap: .4rem; margin: .5rem 0 1rem; }
nav.pills a { padding: .3rem .8rem; border: 1px solid var(--edge); border-radius: 1rem; text-decoration: none; }
nav.pills a[aria-current] { background: var(--text); color: var(--ground); }
`;

const components = `
.badge, h1 + p .badge { display: inline-block; padding: .05rem .55rem; border: 0; border-radius: .8rem; font-size: .85rem; white-space: normal; overflow-wrap: normal; }
@media (min-width: 60rem) { td .badge { white-space: nowrap; } }
.badge.good { background: var(--good-tint); }
.badge.bad { background: var(--bad-tint); }
.badge.warn { background: var(--warn-tint); }
.badge.plain { background: var(--plain-tint); }
.cards { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 22rem), 1fr)); gap: 1rem; }
.card, .ask { min-width: 0; padding: 1rem; background: var(--surface); border: 1px solid var(--edge); border-radius: var(--radius); box-shadow: var(--shadow); }
.card > :first-child, .ask > :first-child { margin-top: 0; }
.card > :last-child, .ask > :last-child { margin-bottom: 0; }
.ask { margin: 1rem 0; border: 2px solid var(--warn-fill); }
.empty { margin: .75rem 0; padding: 1.5rem 1rem; text-align: center; border: 1px dashed var(--line); border-radius: var(--radius); }
.empty p { margin: .35rem auto; }
.problem { border-left: 4px solid var(--bad-fill); padding: .5rem .75rem; background: var(--bad-tint); border-radius: .25rem; }
.small { font-size: .85rem; }
.login { max-width: 26rem; margin: 8vh auto 0; }
th, td { border-color: var(--edge); padding-block: .55rem; }
@media (max-width: 44rem) {
  .card, .ask { padding: .75rem; }
  td, tbody th { padding-block: .15rem; }
}
`;

const dashboards = `
b.good, a.good { color: var(--good); }
b.warn, a.warn { color: var(--warn); }
b.bad, a.bad { color: var(--bad); }
.page-head .badge { margin-block: .1rem; }
.stack { display: grid; grid-template-columns: minmax(0, 1fr); gap: 1rem; }
.cards.wide { grid-template-columns: repeat(auto-fit, minmax(min(100%, 22rem), 1fr)); }
.cards:has(> .cluster:only-child) { grid-template-columns: minmax(0, 1fr); }
.calm { max-width: none; padding: .6rem 1rem; border-radius: var(--radius); background: var(--plain-tint); }
.links { display: flex; flex-wrap: wrap; gap: .25rem 1rem; max-width: none; font-size: .85rem; }
.choice { position: relative; }
.choice:hover { border-color: var(--link); }
.choice a { font-weight: 600; text-decoration: none; }
.choice a::after { content: ""; position: absolute; inset: 0; }
.runs { padding: 0; overflow: hidden; }
.runs.urgent { border-color: var(--warn-fill); border-left-width: 4px; }
.runs ul { max-width: none; margin: 0; padding: 0; list-style: none; }
.runs li { display: flex; align-items: center; justify-content: space-between; gap: .75rem; padding: .6rem 1rem; scroll-margin: 30vh; }
.runs li + li, .runs details, .runs details ul { border-top: 1px solid var(--edge); }
.runs li:target { background: var(--warn-tint); }
.runs li > div { min-width: 0; }
.runs li > :not(div), .gaps .button { flex: none; }
.runs li > div > a, .card-head a, .listing tbody th a { color: var(--text); font-weight: 600; text-decoration: none; }
.runs li > div > a:hover, .card-head a:hover, .listing tbody th a:hover { text-decoration: underline; }
.runs p { margin: .15rem 0 0; max-width: none; }
.runs summary { padding: .6rem 1rem; }
.cluster { display: flex; flex-direction: column; }
.cluster .links { margin-top: auto; padding-top: .6rem; border-top: 1px solid var(--edge); }
.card-head { display: flex; align-items: center; gap: .75rem; }
.card-head > div { flex: 1; min-width: 0; }
.card-head :is(h2, h3, p) { margin: 0; }
.card-head h3 { font-size: 1.1rem; line-height: 1.3; }
.card-head .badge { flex: none; align-self: flex-start; }
svg.score { flex: none; width: 3.25rem; height: 3.25rem; margin: 0; font-size: 15px; font-weight: 700; text-anchor: middle; }
.score circle { fill: none; stroke: var(--plain-tint); stroke-width: 5; }
.score .arc { stroke: var(--wait); transform: rotate(-90deg); transform-origin: center; }
.score.good .arc { stroke: var(--good-fill); }
.score.warn .arc { stroke: var(--warn-fill); }
.score.bad .arc { stroke: var(--bad-fill); }
.facts { display: grid; grid-template-columns: repeat(auto-fit, minmax(max(8rem, 22%), 1fr)); gap: .6rem 1rem; margin: .9rem 0; font-size: .8rem; color: var(--quiet); }
.facts dd { margin: 0; }
.facts b { display: block; font-size: 1.05rem; font-weight: 600; }
.facts b:not(.good, .warn, .bad), .facts b a { color: var(--text); text-decoration: none; }
.facts .badge { font-size: .75rem; }
.gaps { max-width: none; margin: 0; padding: 0; list-style: none; font-size: .85rem; }
.gaps li { display: flex; align-items: center; justify-content: space-between; gap: .75rem; padding: .5rem 0; border-top: 1px solid var(--edge); }
.gaps li > div > span { display: block; }
.gaps.brief li > div > span:first-child { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; overflow: hidden; }
.card .page-head h2 { margin: 0; }
.card .pills { margin: .25rem 0; }
.trend svg { margin: .5rem 0 0; }
.trend .met { fill: var(--good-fill); }
.trend .missed { fill: var(--bad-fill); }
.trend .target { stroke: var(--text); stroke-width: 1.5; stroke-dasharray: 4 3; }
.legend { display: flex; flex-wrap: wrap; gap: .1rem 1rem; max-width: none; font-size: .8rem; color: var(--quiet); }
.key::before { content: ""; display: inline-block; width: .7rem; height: .7rem; margin-right: .35rem; vertical-align: -.05rem; background: var(--bar); }
.key:is(.usable, .verified, .unusable)::before { border-radius: 50%; }
.key.verified::before { background: var(--good-fill); outline: 1.5px solid var(--text); }
.key.missed::before { background: var(--bad-fill); }
.key.unusable::before { background: none; border: 2px solid var(--bad-fill); }
.key.gap::before { width: 1.1rem; background: var(--bad-fill); opacity: .3; }
.key.target::before { width: 1.1rem; height: .35rem; background: none; border-top: 2px dashed var(--text); }
.axis svg { margin: 0; }
.axis p.lane { margin: .6rem 0 .15rem; font-size: .8rem; font-weight: 600; }
.axis svg.lane { background: var(--card); border-radius: .3rem; }
.axis .gap { fill: var(--bad-fill); opacity: .25; }
.axis .usable { fill: var(--bar); stroke: var(--card); }
.axis .verified { fill: var(--good-fill); stroke: var(--text); stroke-width: 1.5; }
.axis .unusable { fill: var(--card); stroke: var(--bad-fill); stroke-width: 2; }
.listing { margin-top: 1rem; }
.listing td { overflow-wrap: normal; }
@media (max-width: 44rem) {
  .runs li, .runs summary { padding-inline: .75rem; }
  .listing tr { display: flex; flex-wrap: wrap; gap: 0 .75rem; align-items: baseline; }
  .listing tbody th { width: 100%; }
  .listing td { display: block; overflow-wrap: anywhere; font-size: .85rem; }
  .listing td::before { content: none; }
  .listing td:is([data-column=RTO], [data-column=RPO])::before { content: attr(data-column) " "; }
  .listing td:has(.none) { display: none; }
}
`;

export const consoleStyle = [reportStyle.text, tokens, frame, controls, components, dashboards, recoveryStyle].join('');
