import { mkdtemp, readdir, rm, rmdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Program, startProgram } from '../support/program.ts'
import { run, runOk, type RunResult } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

/** The timeout for every wait in this file. It expires only if something hangs. */
export const TIMEOUT_MS = 400_000
const namespaces = ['--net', '--mount', '--uts', '--pid', '--fork', '--mount-proc', '--kill-child']

/**
 * A real single-node Kubernetes cluster that runs in its own Linux namespaces. It has the image `gregor:local`
 * preloaded. Requires root.
 */
export class KubernetesNode {
  readonly directory: string
  readonly #program: Program

  private constructor(directory: string) {
    this.directory = directory
    this.#program = startProgram('unshare', [
      ...namespaces,
      join(repository, 'test/kubernetes/single-node.sh'),
      directory
    ])
  }

  static async start(): Promise<KubernetesNode> {
    const directory = await mkdtemp(join(tmpdir(), 'gregor-k8s-'))
    // The node has no registry, so build the pause image locally. The pause container keeps a pod's namespaces open.
    const input = 'FROM gregor:local\nENTRYPOINT ["sleep", "infinity"]\n'
    await runOk('docker', ['build', '--tag', 'gregor:pause', '-'], { input, timeoutMs: TIMEOUT_MS })
    await runOk('docker', ['save', '--output', join(directory, 'images.tar'), 'gregor:local', 'gregor:pause'], {
      timeoutMs: TIMEOUT_MS
    })
    const node = new KubernetesNode(directory)
    const program = node.#program
    try {
      await until('Kubernetes has started', () => program.lines.includes('ready') || !program.running, TIMEOUT_MS)
      if (!program.running) throw new Error(`Kubernetes did not start:\n${program.errors.join('\n')}`)
    } catch (error) {
      await node.dispose()
      throw error
    }
    return node
  }

  /** Runs kubectl with the space-separated arguments in `line`. Returns the output, or rejects if kubectl fails. */
  async kubectl(line: string, { input = '' }: { input?: string } = {}): Promise<string> {
    return (await runOk('nsenter', this.#arguments(line), { input, timeoutMs: TIMEOUT_MS })).stdout
  }

  tryKubectl(line: string, input = ''): Promise<RunResult> {
    return run('nsenter', this.#arguments(line), { input, timeoutMs: TIMEOUT_MS })
  }

  async dispose(): Promise<void> {
    const containers = await readdir(join(this.directory, 'containerd/io.containerd.runtime.v2.task/k8s.io')).catch(
      () => []
    )
    await this.#program.kill()
    await rm(this.directory, { recursive: true, force: true, maxRetries: 10 })
    // Removing the namespaces does not remove the cgroups, so they outlive the killed containers.
    for (const controller of ['', ...(await readdir('/sys/fs/cgroup'))]) {
      for (const id of containers) await rmdir(join('/sys/fs/cgroup', controller, 'k8s.io', id)).catch(() => {})
    }
  }

  #arguments(line: string): string[] {
    const kubectl = join(repository, '.tmp/kubernetes/bin/kubectl')
    const options = [`--kubeconfig=${this.directory}/kubeconfig`, `--cache-dir=${this.directory}/cache`]
    return [`--target=${this.#program.pid}`, '--net', kubectl, ...options, ...line.split(' ')]
  }
}
