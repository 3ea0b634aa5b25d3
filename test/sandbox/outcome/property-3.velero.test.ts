import { testThirdOfSeeds } from './property.ts';

testThirdOfSeeds(3);
