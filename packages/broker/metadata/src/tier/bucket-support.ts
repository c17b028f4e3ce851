/** An entry among the features that a node announces. Earlier versions ignore it, and never announce it. */
const noBucket = 'gregor.bucket=0-0'

/** The features that a node announces to the controller, with whether its config has a bucket. */
export const withBucketSupport = (features: string, hasBucket: boolean): string =>
  hasBucket ? features : `${features},${noBucket}`

export const lacksBucket = (features: string | undefined): boolean => features?.split(',').includes(noBucket) === true
