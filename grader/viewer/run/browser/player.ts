/** The button that plays a run, step by step. */
import { linkButton } from '../../shared/browser/dom.ts';

const STEP_MS = 400;

export class Player {
  readonly button = linkButton('play', () => this.toggle());
  readonly #advance: (step: { isFirst: boolean }) => boolean;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** `advance` makes one step, and returns whether there is another. */
  constructor(advance: (step: { isFirst: boolean }) => boolean) {
    this.#advance = advance;
    this.button.id = 'play';
  }

  toggle(): void {
    if (this.#timer === undefined) this.#step({ isFirst: true });
    else this.pause();
  }

  pause(): void {
    this.#schedule(false);
  }

  #step(step: { isFirst: boolean }): void {
    this.#schedule(this.#advance(step));
  }

  #schedule(isPlaying: boolean): void {
    clearTimeout(this.#timer);
    this.#timer = isPlaying ? setTimeout(() => this.#step({ isFirst: false }), STEP_MS) : undefined;
    this.button.textContent = isPlaying ? 'pause' : 'play';
  }
}
