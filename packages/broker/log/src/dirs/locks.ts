/** The lock of this process on a log dir. */
export interface DirectoryLock {
  /** Why the lock does not hold across containers; undefined when it does. */
  readonly weakness?: string
  release(): Promise<void>
}

/** Locks log dirs, so that two processes never use the same one. */
export interface DirectoryLocks {
  /** Rejects with a FolderLockedError when another live process has the lock, in any container. */
  acquire(directory: string): Promise<DirectoryLock>
  /** Whether another process has the system's lock on an existing file. */
  isHeld(path: string): Promise<boolean>
}

/** For file systems that only one process can see, as in tests. */
export const noDirectoryLocks: DirectoryLocks = {
  acquire: () => Promise.resolve({ release: () => Promise.resolve() }),
  isHeld: () => Promise.resolve(false)
}
