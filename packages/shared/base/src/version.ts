/** The number of this release. A test checks that package.json has the same number. */
export const version = '0.4.0'
