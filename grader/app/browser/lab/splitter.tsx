/** The border between two panes, which a pointer or the arrow keys move. */

const PERCENT_MIN = 15;
const PERCENT_MAX = 85;
const KEY_STEPS: Readonly<Record<string, number>> = {
  ArrowLeft: -5,
  ArrowUp: -5,
  ArrowRight: 5,
  ArrowDown: 5,
};

interface SplitterProps {
  readonly label: string;
  /** The direction of the line. */
  readonly orientation: 'vertical' | 'horizontal';
  /** Its position within the parent element, from the left or from the top. */
  readonly percent: number;
  readonly onMove: (percent: number) => void;
}

export function Splitter({ label, orientation, percent, onMove }: SplitterProps) {
  const moveTo = (targetPercent: number) =>
    onMove(Math.min(PERCENT_MAX, Math.max(PERCENT_MIN, targetPercent)));
  return (
    <hr
      class="splitter"
      tabIndex={0}
      aria-label={label}
      aria-orientation={orientation}
      aria-valuenow={Math.round(percent)}
      aria-valuemin={PERCENT_MIN}
      aria-valuemax={PERCENT_MAX}
      onKeyDown={({ key }) => moveTo(percent + (KEY_STEPS[key] ?? 0))}
      onPointerDown={(event) => {
        event.preventDefault();
        event.currentTarget.setPointerCapture(event.pointerId);
      }}
      onPointerMove={({ currentTarget, pointerId, clientX, clientY }) => {
        const box = currentTarget.parentElement?.getBoundingClientRect();
        if (box === undefined || !currentTarget.hasPointerCapture(pointerId)) return;
        const isVertical = orientation === 'vertical';
        moveTo(
          100 * (isVertical ? (clientX - box.left) / box.width : (clientY - box.top) / box.height),
        );
      }}
    />
  );
}
