import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { HttpNode } from '@gregor/http'
import { startChild } from '@gregor/runtime/children'
import { runnerSlot } from '../calls.ts'
import type { Directories, RunnerPorts } from '../runner/ports.ts'
import { Runner } from '../runner/runner.ts'
import { storeOf } from '../store/job-store.ts'
import { JobResources } from '../store/resources.ts'

export function startRunner(node: HttpNode, options: Pick<RunnerPorts, 'kinds' | 'isIsolated'>): Runner {
  const directories = directoriesIn(join(node.cacheDirectory, 'jobs'))
  const ports = { ...options, node, directories, startChild, resources: new JobResources(node) }
  return (node.part(runnerSlot).runner = new Runner(storeOf(node), ports))
}

function directoriesIn(root: string): Directories {
  return {
    async create(id, task) {
      const path = join(root, id, String(task))
      await mkdir(path, { recursive: true, mode: 0o700 })
      return path
    },
    list: () => readdir(root).catch(() => []),
    remove: (id) => rm(join(root, id), { recursive: true, force: true })
  }
}
