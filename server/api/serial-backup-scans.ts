import type { BackupsClient, BackupsRequest } from '../../client/readiness/restore-points.ts';
import type { WaitOptions } from '../../client/recoveries/read-only-workflow.ts';
import { workflowId } from '../../workflows/shared/restore-points/contract.ts';

interface ActiveScan {
  readonly question: BackupsRequest;
  /** Requests in flight. The scan may not have started yet. */
  callers: number;
}

/**
 * Allows one restore point scan per cluster at a time. Otherwise a viewer could scan many namespaces at once, and EC2
 * would throttle a running recovery.
 */
export class SerialBackupScans {
  readonly #looks: Pick<BackupsClient, 'ask' | 'isUnderWay'>;
  /** By cluster. */
  readonly #turns = new Map<string, ActiveScan>();

  constructor(looks: Pick<BackupsClient, 'ask' | 'isUnderWay'>) {
    this.#looks = looks;
  }

  /** Also returns null while another scan of the cluster is running. */
  async ask(question: BackupsRequest, options: WaitOptions): ReturnType<BackupsClient['ask']> {
    const turn = await this.#turnOf(question);
    if (turn === null) return null;
    try {
      return await this.#looks.ask(question, options);
    } finally {
      turn.callers -= 1;
    }
  }

  async #turnOf(question: BackupsRequest): Promise<ActiveScan | null> {
    const { cluster } = question;
    const before = this.#turns.get(cluster);
    if (before !== undefined) {
      if (workflowId(before.question) === workflowId(question)) {
        before.callers += 1;
        return before;
      }
      if (before.callers > 0 || (await this.#looks.isUnderWay(before.question))) return null;
      // Another request may have taken the turn during the await.
      if (this.#turns.get(cluster) !== before || before.callers > 0) return null;
    }
    const turn = { question, callers: 1 };
    this.#turns.set(cluster, turn);
    return turn;
  }
}
