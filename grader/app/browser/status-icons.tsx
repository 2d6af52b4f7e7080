/** Status icons. Each has a shape and a name of its own, so colour is never needed. */
import type { Task } from '../../progress/progress.ts';

const ICON_PATHS = {
  passed: 'M4.8 8.3 7 10.5l4.2-4.8',
  failed: 'M5.5 5.5l5 5m0-5-5 5',
  undecided: 'M8 4.5v4.2m0 2.5v.1',
  blocked: 'M5.2 8h5.6',
  started: 'M8 1a7 7 0 0 1 0 14z',
  untested: '',
} as const;

export type StatusIconKind = keyof typeof ICON_PATHS;

export function StatusIcon({
  kind,
  label = kind,
}: {
  readonly kind: StatusIconKind;
  readonly label?: string;
}) {
  return (
    <svg class="status-mark" data-kind={kind} viewBox="0 0 16 16" role="img" aria-label={label}>
      <circle cx="8" cy="8" r="7" />
      <path d={ICON_PATHS[kind]} />
    </svg>
  );
}

export function TaskIcon({ task }: { readonly task: Task }) {
  if (task.status === 'done') return <StatusIcon kind="passed" label="done" />;
  return task.isStarted ? (
    <StatusIcon kind="started" />
  ) : (
    <StatusIcon kind="untested" label="not started" />
  );
}

/** A decorative progress bar for the number shown next to it. */
export function ProgressBar({ value, max }: { readonly value: number; readonly max: number }) {
  return (
    <span class="meter" aria-hidden="true">
      <span style={{ width: `${max === 0 ? 0 : (100 * value) / max}%` }} />
    </span>
  );
}
