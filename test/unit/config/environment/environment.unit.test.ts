import { describe, expect, it } from 'vitest';
import { readEnvironment } from '../../../../config/environment/environment.ts';

describe('the environment', () => {
  it('has a default for everything', () => {
    const environment = readEnvironment({ HOME: '/var/jo', USER: 'jo' });
    expect(environment).toMatchObject({
      temporalAddress: null,
      deployment: null,
      codecKeyFile: null,
      metricsAddress: null,
      tracesUrl: null,
      logLevel: 'info',
      cacheFolder: '/var/jo/.cache/rekindle',
      stateFolder: '/var/jo/.local/state/rekindle',
    });
    expect(environment.actor).toMatch(/^jo@/);
    expect(environment.inventoryPath).toMatch(/\/rekindle\.yaml$/);
  });

  it('takes an empty variable as unset', () => {
    expect(readEnvironment({ TEMPORAL_ADDRESS: ' ' }).temporalAddress).toBeNull();
  });

  it('says what is set, with absolute paths', () => {
    const set = {
      REKINDLE_CONFIG: '/etc/rekindle.yaml',
      TEMPORAL_ADDRESS: '[::1]:7233',
      TEMPORAL_NAMESPACE: 'dr',
      REKINDLE_INSTALLATION: 'staging',
      OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318/',
      TEMPORAL_DEPLOYMENT_NAME: 'rekindle',
      TEMPORAL_WORKER_BUILD_ID: '0.2.0',
      REKINDLE_CODEC_KEYS: '/run/keys/../keys.json',
      REKINDLE_UI_URL: 'https://ui.example.com',
      REKINDLE_METRICS_ADDRESS: '0.0.0.0:9090',
      REKINDLE_HEALTH_ADDRESS: 'localhost:8080',
      REKINDLE_LOG_LEVEL: 'WARN',
      REKINDLE_ACTOR: 'kim',
      XDG_CACHE_HOME: '/cache',
      XDG_STATE_HOME: '/state',
    };
    expect(readEnvironment(set)).toEqual({
      inventoryPath: '/etc/rekindle.yaml',
      temporalAddress: '[::1]:7233',
      temporalNamespace: 'dr',
      installation: 'staging',
      tracesUrl: 'http://collector:4318/v1/traces',
      deployment: { deploymentName: 'rekindle', buildId: '0.2.0' },
      codecKeyFile: '/run/keys.json',
      uiUrl: 'https://ui.example.com',
      metricsAddress: '0.0.0.0:9090',
      healthAddress: 'localhost:8080',
      logLevel: 'warn',
      actor: 'kim',
      cacheFolder: '/cache/rekindle',
      stateFolder: '/state/rekindle',
    });
  });

  it.each([
    ['TEMPORAL_ADDRESS', 'http://temporal:1', /TEMPORAL_ADDRESS: got "http:\/\/temporal:1", expected host:port/],
    ['REKINDLE_METRICS_ADDRESS', '9090', /REKINDLE_METRICS_ADDRESS: got "9090", expected host:port/],
    [
      'REKINDLE_HEALTH_ADDRESS',
      'host:80/healthz',
      /REKINDLE_HEALTH_ADDRESS: got "host:80\/healthz", expected host:port/,
    ],
    ['TEMPORAL_DEPLOYMENT_NAME', 'rekindle', /TEMPORAL_WORKER_BUILD_ID: not set, although TEMPORAL_DEPLOYMENT_NAME is/],
    ['TEMPORAL_WORKER_BUILD_ID', '0.2.0', /TEMPORAL_DEPLOYMENT_NAME: not set, although TEMPORAL_WORKER_BUILD_ID is/],
    ['REKINDLE_LOG_LEVEL', 'loud', /REKINDLE_LOG_LEVEL: got "loud", expected one of trace, debug/],
    ['REKINDLE_UI_URL', 'ui', /REKINDLE_UI_URL: got "ui", expected a URL/],
  ])('names the variable %s when it holds %s', (name, value, message) => {
    expect(() => readEnvironment({ [name]: value })).toThrow(message);
  });
});
