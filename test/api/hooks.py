"""Schemathesis drops path parameters that contain a slash, and every workflow id does. So it is given claims, which become ids at the last moment."""
import os
import re
from collections import Counter
from atexit import register
from urllib.parse import quote

import schemathesis

answers = Counter()


@schemathesis.hook
def before_call(ctx, case, kwargs):
    claim = (case.path_parameters or {}).get("workflowId")
    if isinstance(claim, str) and re.fullmatch(r"claim-\d+", claim):
        case.path_parameters["workflowId"] = quote(os.environ["WORKFLOW_ID_PREFIX"] + claim, safe="")


@schemathesis.hook
def after_call(ctx, case, response):
    answers[case.operation.label, response.status_code] += 1


@register
def print_answers():
    """A route that only ever said 400 or 404 has passed without being tried."""
    for route in sorted({label for label, _ in answers}):
        print(route, {status: count for (label, status), count in sorted(answers.items()) if label == route})
