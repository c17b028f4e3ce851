/** Returns how many of the `wanted` responses are missing or failed. Prints the first error. */
export function refused(responses, wanted) {
  const wrong = responses.filter(({ errorCode }) => errorCode !== 0)
  if (wrong.length > 0) {
    const { errorCode, errorMessage = '' } = wrong[0]
    console.log(`  ${wrong.length} of ${wanted} failed, the first with ${errorCode} ${errorMessage ?? ''}`)
  }
  return wrong.length + Math.max(0, wanted - responses.length)
}
