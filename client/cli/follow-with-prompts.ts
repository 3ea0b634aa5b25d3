import type { Progress } from '../../contracts/recovery/progress.ts';
import { awaitsOperator, type FollowOutcome } from './follow.ts';
import { printWrapped } from './output.ts';
import { createPainter, type Painter, type Screen } from './painters.ts';
import { printable } from './render/format.ts';
import { renderNextActions } from './render/progress.ts';

/** Resolves to false if the operator sent no answer. */
export type Prompt = (progress: Progress) => Promise<boolean>;

/** Alternates between following and prompting, until the recovery ends or a question stays unanswered. */
export async function followWithPrompts(
  followWith: (painter: Painter) => Promise<FollowOutcome>,
  screen: Screen,
  prompt: Prompt,
): Promise<FollowOutcome> {
  let painter = createPainter(screen);
  for (;;) {
    const followed = await followWith({
      // The prompt prints the plan or the blocked step in full.
      paint: (progress) => (awaitsOperator(progress) ? undefined : painter.paint(progress)),
      trouble: (...trouble) => painter.trouble(...trouble),
      finish: (progress) => painter.finish(progress),
    });
    if (followed.kind === 'ended' || followed.why !== 'person' || followed.last === null) return followed;
    if (!(await prompt(followed.last))) {
      printWrapped(renderNextActions(printable(followed.last), screen.style), process.stderr);
      return followed;
    }
    // A redraw of the previous frame would erase the end of the plan.
    if (screen.size() !== null) painter = createPainter(screen);
  }
}
