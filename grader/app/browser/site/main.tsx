/** The entry point of the application that `lab site` writes. */
import { startApp } from '../app.tsx';
import type { EditorProps } from '../context.ts';
import { createBackend } from './backend.ts';
import { Programs } from './programs.ts';
import { SiteStorage } from './storage.ts';
import { createWorkFiles } from './work-files.ts';

const storage = new SiteStorage();
const programs = new Programs(storage);

startApp(document.body, {
  backend: createBackend(storage, programs),
  frontPage: 'first-lab',
  async loadEditor() {
    const { editorFor } = await import('../editor/editor.tsx');
    const Editor = editorFor(createWorkFiles(storage, programs));
    // The editor starts anew when something else has changed its files.
    return (props: EditorProps) => <Editor key={storage.revisionOf(props.lab.slug)} {...props} />;
  },
});
