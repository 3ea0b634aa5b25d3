import type { Progress } from '../../contracts/recovery/progress.ts';
import { display } from './output.ts';
import type { Style } from './render/format.ts';
import { countRows, fitToScreen, printable, type ScreenSize } from './render/format.ts';
import { heartbeat, renderBriefProgress, renderChanges, renderProgress } from './render/progress.ts';
import { wrapLines } from './render/wrap.ts';

export interface Screen {
  /** Null if the output is not a terminal, in which case nothing is redrawn. */
  size(): ScreenSize | null;
  readonly style: Style;
  /** False omits commands such as `rekindle approve`. Default: true. */
  readonly withCommands?: boolean;
  write(text: string): void;
}

export interface Painter {
  paint(progress: Progress): void;
  /** Shows why progress is unavailable. */
  trouble(message: string, error?: Error): void;
  /** Draws the final state in full. Null if it could not be read. */
  finish(progress: Progress | null): void;
}

export function createPainter(screen: Screen): Painter {
  return screen.size() === null ? new LogPainter(screen) : new TerminalPainter(screen);
}

/** The state of a recovery, in full with `--verbose`. */
export function renderFrame(progress: Progress, screen: Screen): string[] {
  const { style, withCommands } = screen;
  const [shown, width] = [printable(progress), screen.size()?.columns ?? Infinity];
  return display.isVerbose
    ? wrapLines(renderProgress(shown, Date.now(), style, withCommands), width)
    : renderBriefProgress(shown, Date.now(), style, width, withCommands);
}

/** For a terminal: redraws the whole state. */
class TerminalPainter implements Painter {
  #drawn = 0;
  #last: readonly string[] = [];
  readonly #screen: Screen;

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  paint(progress: Progress): void {
    this.#last = renderFrame(progress, this.#screen);
    this.#draw(this.#fitted(this.#last));
  }

  trouble(message: string): void {
    this.#draw(this.#fitted([...this.#last, '', this.#screen.style.warn(printable(message))]));
  }

  finish(progress: Progress | null): void {
    if (progress !== null) this.#draw(renderFrame(progress, this.#screen));
  }

  #fitted(lines: readonly string[]): readonly string[] {
    const size = this.#screen.size();
    return size === null ? lines : fitToScreen(lines, size);
  }

  #draw(lines: readonly string[]): void {
    const over = this.#drawn > 0 ? `\u001b[${this.#drawn}A\u001b[0J` : '';
    this.#screen.write(`${over}${lines.join('\n')}\n`);
    this.#drawn = countRows(lines, this.#screen.size()?.columns ?? Infinity);
  }
}

/** For a pipe or a log: appends changes and a periodic heartbeat. */
class LogPainter implements Painter {
  static readonly heartbeatMs = 30_000;
  #before: Progress | null = null;
  #wroteAt = Date.now();
  #troubled = false;
  readonly #screen: Screen;

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  paint(progress: Progress): void {
    const shown = printable(progress);
    const { style, withCommands } = this.#screen;
    this.#troubled = false;
    this.#write(renderChanges(this.#before, shown, style, { withCommands, isVerbose: display.isVerbose }));
    this.#before = shown;
    const now = Date.now();
    if (now - this.#wroteAt >= LogPainter.heartbeatMs) this.#write([heartbeat(shown, now, style)]);
  }

  trouble(message: string): void {
    if (!this.#troubled) this.#write([printable(message)]);
    this.#troubled = true;
  }

  finish(progress: Progress | null): void {
    if (progress !== null) this.paint(progress);
  }

  #write(lines: readonly string[]): void {
    if (lines.length === 0) return;
    this.#screen.write(`${lines.join('\n')}\n`);
    this.#wroteAt = Date.now();
  }
}
