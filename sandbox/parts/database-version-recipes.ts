/** The versions of each engine on which the database checks are tested. */
import { condaEnvironment } from './conda-packages.ts';

export const databaseVersionRecipes = {
  'postgresql-oldest': condaEnvironment('postgresql-oldest', ['postgresql']),
  'postgresql-newest': condaEnvironment('postgresql-newest', ['postgresql'], ['pgvector']),
  'postgresql-icu75': condaEnvironment('postgresql-icu75', ['postgresql'], ['icu=75']),
  'postgresql-icu78': condaEnvironment('postgresql-icu78', ['postgresql'], ['icu=78']),
  'mysql-oldest': condaEnvironment('mysql-oldest', ['mysql']),
  'mysql-newest': condaEnvironment('mysql-newest', ['mysql-server', 'mysql-client']),
  'mongodb-oldest': condaEnvironment('mongodb-oldest', ['mongodb']),
  'mongodb-newest': condaEnvironment('mongodb-newest', ['mongodb']),
  'redis-oldest': condaEnvironment('redis-oldest', ['redis-server']),
  'redis-newest': condaEnvironment('redis-newest', ['redis-server']),
  'valkey-oldest': condaEnvironment('valkey-oldest', ['valkey-server']),
  'valkey-newest': condaEnvironment('valkey-newest', ['valkey-server']),
};
