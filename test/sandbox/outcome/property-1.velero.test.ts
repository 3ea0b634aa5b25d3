import { testThirdOfSeeds } from './property.ts';

testThirdOfSeeds(1);
