/** Returns the location of a process's or thread's entry file, which is next to this file whether bundled or not. */
export const entryFile = (name: string): URL =>
  new URL(`./${name}.${import.meta.url.endsWith('.cjs') ? 'cjs' : 'js'}`, import.meta.url)
