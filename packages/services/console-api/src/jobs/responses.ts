export interface JobPermissions {
  /** The permission that the caller lacks to change the jobs of other users. */
  readonly denied: { readonly changeOthers?: string | undefined }
}
