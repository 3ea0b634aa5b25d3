/** Calico's policies as its own manifests define them (`crd.projectcalico.org/v1`), with a specification of any shape. */
import type { Kind } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { defineKinds } from './restores/defined-kinds.ts';

const apiVersion = 'crd.projectcalico.org/v1';

export const calicoKinds = {
  global: { apiVersion, kind: 'GlobalNetworkPolicy', plural: 'globalnetworkpolicies', namespaced: false },
  namespaced: { apiVersion, kind: 'NetworkPolicy', plural: 'networkpolicies', namespaced: true },
} as const satisfies Record<string, Kind>;

/** Returns once both kinds are served. */
export const defineCalico = (port: KubernetesPort) => defineKinds(port, calicoKinds);
