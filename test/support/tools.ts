import { spawnSync } from 'node:child_process'

/** Returns true if a program is installed. Otherwise, it prints a notice that lists the skipped checks. */
export function toolPresent(program: string, unchecked: string): boolean {
  const { error } = spawnSync(program, ['--version'], { stdio: 'ignore' })
  if (error === undefined) return true
  console.info(`${program} is not on this machine: ${unchecked}`)
  return false
}
