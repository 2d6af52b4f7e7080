/** The entry point of the application that `lab site` writes. */
import type { WorkFileStore } from '../../backend.ts';
import { startApp } from '../app.tsx';
import { createBackend } from './backend.ts';
import { createServices } from './services.ts';

const services = createServices();
/** One store serves all labs, because its type checker takes seconds to start. */
let fileStore: WorkFileStore | undefined;

startApp(document.body, {
  backend: createBackend(services),
  frontPage: 'first-lab',
  async loadEditor() {
    const [{ createEditorComponent }, { createWorkFileStore }] = await Promise.all([
      import('../editor/editor.tsx'),
      import('./work-files.ts'),
    ]);
    fileStore ??= createWorkFileStore(services);
    return createEditorComponent(fileStore);
  },
  async loadSteering() {
    const [{ createSteeringPage }, { createSteering }] = await Promise.all([
      import('../steer/steering-page.tsx'),
      import('./steering.ts'),
    ]);
    return createSteeringPage(createSteering(services));
  },
});
