/** The configuration of CodeMirror: TypeScript, type errors, and the colours of the application. */
import { indentWithTab } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { forEachDiagnostic, linter, lintGutter } from '@codemirror/lint';
import { Annotation, EditorState, Transaction, type TransactionSpec } from '@codemirror/state';
import { EditorView, keymap } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { basicSetup } from 'codemirror';
import type { TypeDiagnostic, WorkFile } from '../../backend.ts';

const HIGHLIGHT_STYLE = HighlightStyle.define([
  { tag: tags.comment, class: 'code-comment' },
  { tag: tags.keyword, class: 'code-keyword' },
  { tag: [tags.string, tags.number, tags.bool, tags.null, tags.regexp], class: 'code-literal' },
  { tag: [tags.typeName, tags.className], class: 'code-type' },
]);

/** Marks a change that is already stored. */
const fromStore = Annotation.define<true>();

export interface FileListeners {
  readonly onChange: (text: string) => void;
  readonly onSave: () => void;
  /** Called after each update with the type error to display; '' if there is none. */
  readonly onProblem: (text: string) => void;
  /** Those of this file. */
  readonly typeErrors: () => Promise<readonly TypeDiagnostic[]>;
}

/** The state of one file. Its undo history survives switching between files. */
export function createEditorState(
  { name, text, isGiven }: WorkFile,
  listeners: FileListeners,
): EditorState {
  const save = () => {
    listeners.onSave();
    return true;
  };
  const typeLinter = linter(
    async ({ state }) =>
      (await listeners.typeErrors()).map(({ from, to, message }) => ({
        from: Math.min(from, state.doc.length),
        to: Math.min(to, state.doc.length),
        message,
        severity: 'error',
      })),
    // Another file may have been renamed, removed or loaded.
    { needsRefresh: ({ transactions }) => transactions.some((each) => each.annotation(fromStore)) },
  );
  const isTypeScript = name.endsWith('.ts');
  return EditorState.create({
    doc: text,
    extensions: [
      keymap.of([
        { key: 'Mod-s', run: save },
        { key: 'Mod-Enter', run: save },
      ]),
      basicSetup,
      // Escape and then Tab leaves the editor.
      keymap.of([indentWithTab]),
      EditorView.lineWrapping,
      syntaxHighlighting(HIGHLIGHT_STYLE),
      isTypeScript ? javascript({ typescript: true }) : [],
      isTypeScript && !isGiven ? [typeLinter, lintGutter()] : [],
      EditorState.readOnly.of(isGiven),
      EditorView.contentAttributes.of({ 'aria-label': name, tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, state, transactions }) => {
        const isStored = transactions.every((each) => each.annotation(fromStore));
        if (docChanged && !isStored) listeners.onChange(state.doc.toString());
        listeners.onProblem(describeProblem(state));
      }),
    ],
  });
}

/** Brings a file to its stored text by the smallest change, so that cursor and undo stay. */
export function changeToStored({ doc }: EditorState, text: string): TransactionSpec {
  const old = doc.toString();
  const commonMax = Math.min(old.length, text.length);
  let [from, tail] = [0, 0];
  while (from < commonMax && old[from] === text[from]) from++;
  while (from + tail < commonMax && old.at(-1 - tail) === text.at(-1 - tail)) tail++;
  return {
    changes: { from, to: old.length - tail, insert: text.slice(from, text.length - tail) },
    annotations: [fromStore.of(true), Transaction.addToHistory.of(false)],
  };
}

/** The error on the cursor's line, or else the first. Unlike a tooltip, this needs no mouse. */
function describeProblem(state: EditorState): string {
  const problems: { line: number; message: string }[] = [];
  forEachDiagnostic(state, ({ message }, from) => {
    problems.push({ line: state.doc.lineAt(from).number, message });
  });
  const cursorLine = state.doc.lineAt(state.selection.main.head).number;
  const problem = problems.find(({ line }) => line === cursorLine) ?? problems[0];
  const countSuffix =
    problems.length > 1 ? ` (and ${problems.length - 1} more; F8 goes to the next)` : '';
  return problem === undefined ? '' : `Line ${problem.line}: ${problem.message}${countSuffix}`;
}

export function showLine(view: EditorView, lineNumber: number): void {
  const { doc } = view.state;
  const { from } = doc.line(Math.max(1, Math.min(lineNumber, doc.lines)));
  view.dispatch({
    selection: { anchor: from },
    effects: EditorView.scrollIntoView(from, { y: 'center' }),
  });
}
