/** Returns the location of a process's entry file, which is next to this file whether bundled or not. */
export const entryFile = (name: 'connector-process' | 'validation-process'): URL =>
  new URL(`./${name}.${import.meta.url.endsWith('.cjs') ? 'cjs' : 'js'}`, import.meta.url)
