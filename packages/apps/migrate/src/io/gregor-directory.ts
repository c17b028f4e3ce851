import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { siblingDirectory, nestedDirectory } from '../marker.ts'

/**
 * Returns the path of the Gregor directory for a Kafka directory. The path may not exist yet. If the Kafka directory is
 * the root of a volume, the Gregor directory is placed inside it rather than next to it. A sibling directory would be
 * on a different disk, or would be lost along with the container.
 */
export function gregorDirectoryOf(kafkaDirectory: string): string {
  const [inside, beside] = [nestedDirectory(kafkaDirectory), siblingDirectory(kafkaDirectory)]
  if (existsSync(inside)) return inside
  return existsSync(beside) || !isVolumeRoot(resolve(kafkaDirectory)) ? beside : inside
}

/** Whether a mount point or a symbolic link puts the directory on a different volume than its parent. */
export function isVolumeRoot(directory: string): boolean {
  if (existsSync(join(directory, 'lost+found'))) return true
  const mounts = mountPoints()
  if (mounts.includes(directory)) return true
  try {
    const mountOf = (path: string): string | undefined => {
      const real = `${realpathSync(path)}/`
      return mounts.find((mount) => real.startsWith(`${mount}/`))
    }
    const parent = dirname(directory)
    return statSync(directory).dev !== statSync(parent).dev || mountOf(directory) !== mountOf(parent)
  } catch {
    return false
  }
}

/** Returns the Linux mount points, longest first. Bind mounts cannot be detected by their device number. */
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
