import { execFile, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { repository } from '../sources.ts'

/** The commits of the released versions. The current version must be able to open the data of each release. */
const commits = {
  '0.1.0': '81df01332090cbc4b8e058e5f988dd55936e3200',
  '0.2.0': 'b19deae71bd0f8bb295eb879b5d7703b0c242aa8',
  '0.3.0': '8eb7b5a79d448f542cd6786f8773664c8e8f49a6'
} as const
export type Release = keyof typeof commits
export const releases = Object.keys(commits) as Release[]

/** The only release that can run in one cluster with the current version, and to which a cluster can be downgraded. */
export const previousRelease: Release = '0.3.0'

const script = join(repository, 'scripts', 'build-commit.mjs')

/** Returns whether the clone contains a release's commit. A shallow clone needs `git fetch --unshallow`. */
export const hasRelease = (release: Release): boolean =>
  spawnSync('git', ['cat-file', '-e', `${commits[release]}^{commit}`], { cwd: repository }).status === 0

/** Returns a release's `gregor` command. Builds the release from the git history if necessary. */
export async function releaseCommand(release: Release): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [script, commits[release]], { cwd: repository })
  return stdout.trim()
}
