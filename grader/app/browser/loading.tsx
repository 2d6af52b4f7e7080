/** Loads values for components, and shows a loading or error message in their place. */
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { hrefOf } from '../routes.ts';

export type LoadState<Value> =
  | { readonly status: 'loading' }
  | { readonly status: 'failed'; readonly message: string; readonly retry: () => void }
  | { readonly status: 'loaded'; readonly value: Value; readonly isStale?: boolean };

/** What Chromium and Firefox, or Safari, say when `import()` gets no answer. */
const FAILED_IMPORT = /dynamically imported module|Importing a module script failed/;

export function messageOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return FAILED_IMPORT.test(message)
    ? 'A part of this page could not be loaded. Check the connection, and then reload the page.'
    : message;
}

const contentCache = new Map<string, Promise<unknown>>();

/** Fetches a file of `CONTENT_PATHS`, once. */
export function fetchContent<Value>(path: string): Promise<Value> {
  const content = contentCache.get(path) ?? fetchJson(path);
  contentCache.set(path, content);
  content.catch(() => contentCache.delete(path));
  return content as Promise<Value>;
}

async function fetchJson(path: string): Promise<unknown> {
  const response = await fetch(path).catch(() => {
    throw new Error('The server of this page does not answer.');
  });
  if (response.status === 404) throw new Error('This course has no such page.');
  if (!response.ok) throw new Error(`The server answered with status ${response.status}.`);
  return response.json();
}

/**
 * Calls `load` whenever an input changes. The previous value is kept, marked stale, while
 * reloading.
 */
export function useAsync<Value>(
  load: (signal: AbortSignal) => Promise<Value>,
  inputs: readonly unknown[],
): LoadState<Value> {
  const [state, setState] = useState<LoadState<Value>>({ status: 'loading' });
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    setState((previous) =>
      previous.status === 'loaded' ? { ...previous, isStale: true } : previous,
    );
    const retry = () => {
      setState({ status: 'loading' });
      setAttempt(attempt + 1);
    };
    load(signal).then(
      (value) => signal.aborted || setState({ status: 'loaded', value }),
      (error) => signal.aborted || setState({ status: 'failed', message: messageOf(error), retry }),
    );
    return () => controller.abort();
  }, [...inputs, attempt]);
  return state;
}

interface AsyncBoundaryProps<Value> {
  readonly state: LoadState<Value>;
  readonly loadingText?: string;
  readonly children: (value: Value) => ComponentChildren;
}

export function AsyncBoundary<Value>({
  state,
  loadingText = 'Loading…',
  children,
}: AsyncBoundaryProps<Value>) {
  if (state.status === 'loaded') return <>{children(state.value)}</>;
  if (state.status === 'loading')
    return (
      <p class="placeholder waiting" role="status">
        {loadingText}
      </p>
    );
  return (
    <div class="placeholder">
      <ErrorNotice message={state.message} />
      <button type="button" class="button" onClick={state.retry}>
        Try again
      </button>
    </div>
  );
}

export function ErrorNotice({ message }: { readonly message: string | undefined }) {
  return message === undefined ? null : (
    <p class="notice error" role="alert">
      {message}
    </p>
  );
}

/** Returns a function that runs an async user action, and the error of its last call. */
export function useAction(): [(action: () => Promise<unknown>) => void, string | undefined] {
  const [message, setMessage] = useState<string>();
  const runAction = (action: () => Promise<unknown>) => {
    setMessage(undefined);
    action().catch((error) => setMessage(messageOf(error)));
  };
  return [runAction, message];
}

export function NotFound() {
  return (
    <div class="page placeholder">
      <h1>This course has no such page</h1>
      <a class="button" href={hrefOf({ page: 'course' })}>
        See all labs
      </a>
    </div>
  );
}
