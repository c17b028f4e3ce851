import type { ConfigResourceImage, ConfigurationsImage } from '../src/index.ts'

/** What was set while the cluster runs: by the name of each resource of one type. */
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
    configResources: () => resources
  }
}
