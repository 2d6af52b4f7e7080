/** The Preact context that all components of the application share. */
import type { ReadonlySignal } from '@preact/signals';
import { type ComponentType, createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { type Advice, adviceFor } from '../../progress/next-step.ts';
import type { Progress, StudentWork, Task } from '../../progress/progress.ts';
import type { AppBackend, RunSelector } from '../backend.ts';
import type { Course, LabSummary } from '../course.ts';
import { hrefOf, type SteeringOptions } from '../routes.ts';

export interface AppOptions {
  readonly backend: AppBackend;
  /** The page shown when the URL has no fragment, unless the course has assignments. */
  readonly frontPage: 'course' | 'first-lab';
  /** With an editor, a simulated lab is started as soon as it is opened. */
  readonly loadEditor?: () => Promise<ComponentType<EditorProps>>;
  readonly loadSteering?: () => Promise<ComponentType<SteeringProps>>;
}

export interface EditorProps {
  readonly lab: LabSummary;
  /** The source location to show. The cursor jumps there whenever the object identity changes. */
  readonly location: SourceLocation | undefined;
  /** Another file is shown. */
  readonly onOpen: (file: string) => void;
  /** A change has been written. */
  readonly onEdit: () => void;
  /** The student asks for a test. All changes have been written. */
  readonly onSave: () => void;
}

export interface SourceLocation {
  readonly file: string;
  readonly line: number;
}

export interface SteeringProps {
  readonly lab: LabSummary;
  readonly run?: RunSelector | undefined;
  /** The number of events of that run's trace after which steering begins. */
  readonly event?: number | undefined;
  readonly start?: SteeringOptions | undefined;
  /** Changes whenever the student's code does. */
  readonly revision: string | undefined;
}

export interface App extends AppOptions {
  readonly course: Course;
  readonly work: ReadonlySignal<StudentWork>;
  readonly progress: ReadonlySignal<Progress>;
  /** Why the progress may be out of date. It is shown above every page. */
  readonly progressError: ReadonlySignal<string | undefined>;
  refreshProgress(): Promise<void>;
}

export const AppContext = createContext<App | undefined>(undefined);

export function useApp(): App {
  const app = useContext(AppContext);
  if (app === undefined) throw new Error('this component must be rendered by startApp');
  return app;
}

/** Without a terminal, no servers can run. */
export const canRun = ({ backend, course }: App, lab: Pick<LabSummary, 'slug'>): boolean =>
  backend.command !== undefined ||
  course.labs.some(({ slug, kind }) => slug === lab.slug && kind !== 'servers');

/** What `lab status` advises for this lab. */
export const adviceIn = (app: App, slug: string | undefined): Advice =>
  adviceFor(app.progress.value, slug, ({ lab }) => canRun(app, lab));

export const hrefOfTask = ({ lab, assignment }: Task): string =>
  hrefOf({ page: 'lab', lab: lab.slug, assignment: assignment?.name });
