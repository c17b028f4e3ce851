export interface SuiteTransformOptions {
  readonly transformerConfig: { readonly code: string }
}

/** A jest transformer for the one compiled file that a mutant changes. */
const suiteTransformer = {
  process: (_source: string, _path: string, { transformerConfig }: SuiteTransformOptions) => ({
    code: transformerConfig.code
  })
}
// oxlint-disable-next-line import/no-default-export -- jest requires a default export
export default suiteTransformer
