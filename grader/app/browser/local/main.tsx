/** The entry point of the application that `lab open` serves. */
import { startApp } from '../app.tsx';
import { connectToServer } from './backend.ts';

startApp(document.body, { backend: await connectToServer(), frontPage: 'course' });
