import type { ConfigResourceImage, ConfigurationsImage } from '../src/index.ts'

/** Builds an image with dynamic configs for one resource type. The configs are keyed by resource name. */
export function imageOf(
  type: number,
  configs: Readonly<Record<string, Readonly<Record<string, string>>>>
): ConfigurationsImage {
  const resources: ConfigResourceImage[] = Object.entries(configs).map(([name, values]) => ({
    type,
    name,
    values: new Map(Object.entries(values))
  }))
  return {
    configOverrides: (wanted, name) =>
      resources.find((resource) => resource.type === wanted && resource.name === name)?.values ?? new Map(),
    configResources: () => resources,
    sharedMinInsyncRacks: { get: () => undefined }
  }
}
