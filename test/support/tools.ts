import { spawnSync } from 'node:child_process'

/** Returns whether a program is installed. If it is not, prints a notice about the skipped checks. */
export function toolPresent(program: string, unchecked: string): boolean {
  const { error } = spawnSync(program, ['--version'], { stdio: 'ignore' })
  if (error === undefined) return true
  console.info(`${program} is not on this machine: ${unchecked}`)
  return false
}
