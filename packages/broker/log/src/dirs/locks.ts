export interface DirectoryLock {
  /** Explains why the lock does not work across containers. Undefined if the lock does work across containers. */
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

/** A lock implementation for file systems that only one process can access, such as those in tests. */
export const noDirectoryLocks: DirectoryLocks = {
  acquire: () => Promise.resolve({ release: () => Promise.resolve() }),
  isHeld: () => Promise.resolve(false)
}
