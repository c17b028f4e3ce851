import { spawnSync } from 'node:child_process'

/**
 * Returns true if the program is installed. If it is not installed, this function prints a notice that lists the checks
 * that are being skipped.
 */
export function toolPresent(program: string, unchecked: string): boolean {
  const { error } = spawnSync(program, ['--version'], { stdio: 'ignore' })
  if (error === undefined) return true
  console.info(`${program} is not on this machine: ${unchecked}`)
  return false
}
