export interface DirectoryLock {
  /** Explains why the lock does not work across containers. Undefined if it has no such limitation. */
  readonly weakness?: string
  release(): Promise<void>
}

/** Locks log dirs, so that two processes never use the same one. */
export interface DirectoryLocks {
  /** Rejects with a DirectoryLockedError if another live process, in any container, holds the lock. */
  acquire(directory: string): Promise<DirectoryLock>
  /** Whether another process holds the OS lock on an existing file. */
  isHeld(path: string): Promise<boolean>
}

/** For file systems that only one process can see, as in tests. */
export const noDirectoryLocks: DirectoryLocks = {
  acquire: () => Promise.resolve({ release: () => Promise.resolve() }),
  isHeld: () => Promise.resolve(false)
}
