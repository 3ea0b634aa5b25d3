interface Pv {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined };
  readonly spec: { readonly persistentVolumeReclaimPolicy?: string | undefined };
}

/** The reclaim policy that the PV had before a recovery set it to Retain. */
export function getFormerPolicy({ metadata, spec }: Pv): string {
  const { persistentVolumeReclaimPolicy: policy = 'Retain' } = spec;
  return policy === 'Retain' ? (metadata.annotations?.['rekindle.io/former-reclaim-policy'] ?? policy) : policy;
}

/** Matches `pvc-<uid>`, the unique name that provisioners give a PV. Only a restore of that PV repeats it. */
export function isGeneratedName(value: string): boolean {
  return /^pvc-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/.test(value);
}
