/**
 * Refreshes the `#live` element of a page every `data-every` seconds (default 2) until `data-over` is `yes`. It reloads
 * the page when `data-state` changes, because the available actions have changed; if a field was edited, it marks the
 * body as `outdated` instead. Open `details` stay open, and the focus is kept.
 */
export const consoleScript = `'use strict';
const live = document.getElementById('live');
const edited = (root) => [...root.querySelectorAll('textarea, input:not([type=hidden])')].some((field) => field.value !== field.defaultValue);
const keyOf = (element) => element.id || element.getAttribute('href') || (element.querySelector('summary') ?? element).textContent;
const focusable = 'a, button, summary';
function update(next) {
  const open = new Map([...live.querySelectorAll('details')].map((details) => [keyOf(details), details.open]));
  for (const details of next.querySelectorAll('details')) details.open = open.get(keyOf(details)) ?? details.open;
  if (next.innerHTML === live.innerHTML || edited(live)) return;
  const selection = getSelection();
  if (!selection.isCollapsed && live.contains(selection.anchorNode)) return;
  const focused = document.activeElement;
  const twins = () => [...live.querySelectorAll(focusable)].filter((element) => keyOf(element) === keyOf(focused));
  const position = twins().indexOf(focused);
  live.replaceChildren(...next.childNodes);
  twins()[position]?.focus({ preventScroll: true });
}
async function refresh() {
  if (document.hidden) return document.addEventListener('visibilitychange', refresh, { once: true });
  let seconds = 5;
  try {
    const response = await fetch(location.href, { redirect: 'error', headers: { accept: 'text/html' } });
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const next = page.getElementById('live');
    document.body.classList.toggle('stale', next === null);
    if (next !== null) {
      const outdated = next.dataset.state !== live.dataset.state;
      if (outdated && !edited(document)) return location.reload();
      document.body.classList.toggle('outdated', outdated);
      update(next);
      if (next.dataset.over === 'yes') return;
      seconds = Number(next.dataset.every ?? 2);
    }
  } catch {
    document.body.classList.add('stale');
  }
  setTimeout(refresh, seconds * 1000);
}
if (live !== null && live.dataset.over !== 'yes') setTimeout(refresh, Number(live.dataset.every ?? 2) * 1000);
`;
