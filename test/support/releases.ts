import { execFile, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { repository } from './sources.ts'

/** The commits of the released versions. The current version must be able to open the data of each release. */
const commits = {
  first: '81df01332090cbc4b8e058e5f988dd55936e3200',
  second: 'b19deae71bd0f8bb295eb879b5d7703b0c242aa8'
} as const
export type Release = keyof typeof commits

const script = join(repository, 'scripts', 'build-commit.mjs')

/** Returns whether the clone contains a release's commit. A shallow clone needs `git fetch --unshallow`. */
export const hasRelease = (release: Release): boolean =>
  spawnSync('git', ['cat-file', '-e', `${commits[release]}^{commit}`], { cwd: repository }).status === 0

/** Returns a release's `gregor` command. Builds the release from the git history if necessary. */
export async function releaseCommand(release: Release): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [script, commits[release]], { cwd: repository })
  return stdout.trim()
}
