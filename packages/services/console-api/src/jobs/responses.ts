export interface JobPermissions {
  /** The permission that the caller would need in order to change other users' jobs, if the caller lacks it. */
  readonly denied: { readonly changeOthers?: string | undefined }
}
