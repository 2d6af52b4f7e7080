/** The bundler collects imported styles into `main.css`. */
declare module '*.css';
