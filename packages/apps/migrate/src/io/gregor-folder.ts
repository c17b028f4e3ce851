import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { folderBeside, folderInside } from '../marker.ts'

/**
 * Gregor's directory for one of Kafka: the one that exists, or else the one to create. A directory beside the root of a
 * volume would be on another disk, and in a container it would be lost with the container.
 */
export function gregorFolderOf(kafkaFolder: string): string {
  const [inside, beside] = [folderInside(kafkaFolder), folderBeside(kafkaFolder)]
  if (existsSync(inside)) return inside
  return existsSync(beside) || !isVolumeRoot(resolve(kafkaFolder)) ? beside : inside
}

/** Whether a directory is on another volume than its parent, as a mount point or through a symbolic link. */
export function isVolumeRoot(folder: string): boolean {
  if (existsSync(join(folder, 'lost+found'))) return true
  const mounts = mountPoints()
  if (mounts.includes(folder)) return true
  try {
    const mountOf = (path: string): string | undefined => {
      const real = `${realpathSync(path)}/`
      return mounts.find((mount) => real.startsWith(`${mount}/`))
    }
    const parent = dirname(folder)
    return statSync(folder).dev !== statSync(parent).dev || mountOf(folder) !== mountOf(parent)
  } catch {
    return false
  }
}

/** Linux's mount points, the longest first. A bind mount has the device number of its source, so only this list shows it. */
function mountPoints(): string[] {
  try {
    return readFileSync('/proc/self/mountinfo', 'utf8')
      .split('\n')
      .flatMap((line) => line.split(' ')[4] ?? [])
      .map((path) => path.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(parseInt(octal, 8))))
      .toSorted((left, right) => right.length - left.length)
  } catch {
    return []
  }
}
