# SPDX-License-Identifier: Apache-2.0
"""EC2's rule for tags in instance metadata, which moto lacks: an instance that shows them has no key with a slash."""

import re
from collections.abc import Mapping
from pathlib import Path

from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.ec2.models import ec2_backends
from sigv4 import Refused

# EC2 User Guide, "Tag restrictions".
SHOWN_KEY = re.compile(r"[\w+\-=.,:@]+", re.ASCII)


class MetadataTags:
    """Keeps the setting of each instance as its switch imds-tags, which metadata.py reads."""

    def __init__(self, faults: str, region: str) -> None:
        self.faults, self.ec2 = Path(faults), ec2_backends[ACCOUNT][region]

    def switch(self, instance: str) -> Path:
        return self.faults / f"imds-tags@{self.ec2.get_instance(instance).private_ip}"

    def apply(self, action: str, fields: Mapping[str, str]) -> None:
        """Raises Refused for a request that breaks the rule."""
        if action == "CreateTags":
            instances = [value for name, value in fields.items() if name.startswith("ResourceId.")]
            if any(self.switch(instance).exists() for instance in instances):
                check([value for name, value in fields.items() if re.fullmatch(r"Tag\.\d+\.Key", name)])
        elif action == "ModifyInstanceMetadataOptions" and "InstanceMetadataTags" in fields:
            instance = fields["InstanceId"]
            if fields["InstanceMetadataTags"] == "enabled":
                check([tag["key"] for tag in self.ec2.get_instance(instance).get_tags()])
                self.switch(instance).touch()
            else:
                self.switch(instance).unlink(missing_ok=True)


def check(keys: list[str]) -> None:
    for key in keys:
        if not SHOWN_KEY.fullmatch(key):
            raise Refused("InvalidParameterValue", f"'{key}' is not a valid tag key", 400)
