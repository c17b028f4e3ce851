/**
 * Whether a name is safe, meaning that it can neither escape its directory nor terminate an FTP command. Windows
 * servers treat a backslash as a separator. U+FFFD stands for bytes that are not UTF-8, so a name that contains it
 * could not be opened.
 */
export const isSafeName = (name: string): boolean => !/^\.{0,2}$|[/\\\p{Cc}\ufffd]/u.test(name)

export const isSafePath = (path: string): boolean => path.split('/').every(isSafeName)

/** Joins a directory and a relative path. Throws if the path could point outside the directory. */
export function pathIn(directory: string, path: string): string {
  if (!isSafePath(path))
    throw new Error(
      `The path ${JSON.stringify(path)} could point outside the directory, or contains a control character.`
    )
  return `${directory.replace(/\/+$/, '')}/${path}`
}

/** Returns `a` and `a/b` for `a/b/c`. */
export function parentsOf(path: string): string[] {
  const names = path.split('/')
  return names.slice(1).map((_, at) => names.slice(0, at + 1).join('/'))
}
