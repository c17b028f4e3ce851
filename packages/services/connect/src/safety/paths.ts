import { resolve, sep } from 'node:path'
import type { SafetySettings } from './settings.ts'

/** Resolves all symbolic links in an absolute path. The trailing components of the path do not have to exist. */
export type ResolveLinks = (path: string) => Promise<string>

const isInside = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(directory.endsWith(sep) ? directory : directory + sep)

/**
 * Returns the real path, or throws an error that says why it is not allowed. A relative path is resolved against the
 * first root.
 */
export async function allowedPath(path: string, settings: SafetySettings, resolveLinks: ResolveLinks): Promise<string> {
  const { fileRoots, closedDirectories } = settings
  if (fileRoots.length === 0)
    throw new Error(
      `Connectors cannot use local files such as ${path}, because connect.file.roots is empty. Add a line such as connect.file.roots=/srv/files to each broker's properties file, and restart the brokers. With \`gregor dev\` or \`npm start\`, set the environment variable GREGOR_FILE_ROOTS instead.`
    )
  const real = await resolveLinks(resolve(fileRoots[0]!, path))
  const isInAny = async (directories: readonly string[]): Promise<boolean> =>
    (await Promise.all(directories.map((directory) => resolveLinks(resolve(directory))))).some((directory) =>
      isInside(real, directory)
    )
  if (!(await isInAny(fileRoots)))
    throw new Error(
      `The path ${path} is outside connect.file.roots (${fileRoots.join(', ')}) after symbolic links are resolved. Use a path inside those directories, or change the setting on the brokers.`
    )
  if (await isInAny(closedDirectories))
    throw new Error(
      `The path ${path} is inside a log dir or the secrets directory, which connectors cannot use. Choose another directory.`
    )
  return real
}
