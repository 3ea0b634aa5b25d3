import type { BackupsClient, BackupsQuestion } from '../../client/readiness/restore-points.ts';
import type { AskOptions } from '../../client/recoveries/look-client.ts';
import { workflowId } from '../../workflows/shared/restore-points/contract.ts';

interface Turn {
  readonly question: BackupsQuestion;
  /** Callers whose request is not answered yet: the look may not have begun. */
  callers: number;
}

/**
 * Looks for backups for the callers of a server, at one thing of a cluster at a time: whoever may only read could ask for any number of namespaces
 * and claims at once, and EC2 would throttle a recovery that is under way.
 */
export class BackupsInTurn {
  readonly #looks: Pick<BackupsClient, 'ask' | 'isUnderWay'>;
  /** By cluster. */
  readonly #turns = new Map<string, Turn>();

  constructor(looks: Pick<BackupsClient, 'ask' | 'isUnderWay'>) {
    this.#looks = looks;
  }

  /** Null as well while the cluster is looked at for another question: ask again. */
  async ask(question: BackupsQuestion, options: AskOptions): ReturnType<BackupsClient['ask']> {
    const turn = await this.#turnOf(question);
    if (turn === null) return null;
    try {
      return await this.#looks.ask(question, options);
    } finally {
      turn.callers -= 1;
    }
  }

  async #turnOf(question: BackupsQuestion): Promise<Turn | null> {
    const { cluster } = question;
    const before = this.#turns.get(cluster);
    if (before !== undefined) {
      if (workflowId(before.question) === workflowId(question)) {
        before.callers += 1;
        return before;
      }
      if (before.callers > 0 || (await this.#looks.isUnderWay(before.question))) return null;
      // Somebody else may have had the same answer.
      if (this.#turns.get(cluster) !== before || before.callers > 0) return null;
    }
    const turn = { question, callers: 1 };
    this.#turns.set(cluster, turn);
    return turn;
  }
}
