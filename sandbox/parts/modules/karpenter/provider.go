package main

import (
	"context"
	"errors"
	"fmt"
	"path"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ec2"
	"github.com/aws/aws-sdk-go-v2/service/ec2/types"
	"github.com/aws/smithy-go"
	"github.com/samber/lo"
	"github.com/samber/lo/mutable"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	kwok "sigs.k8s.io/karpenter/kwok/cloudprovider"
	v1 "sigs.k8s.io/karpenter/pkg/apis/v1"
	"sigs.k8s.io/karpenter/pkg/cloudprovider"
	"sigs.k8s.io/karpenter/pkg/scheduling"
)

// The sandbox registers a Node with the labels and taints in its instance's tags (controllers/nodes/registration.ts).
const nodeTemplateTag = "k8s.io/cluster-autoscaler/node-template"

// ec2Provider launches and terminates EC2 instances. Instance types, the node class and the repair policies are those
// of Karpenter's kwok provider.
type ec2Provider struct {
	*kwok.CloudProvider
	ec2           *ec2.Client
	instanceTypes []*cloudprovider.InstanceType
	cluster       string
	template      string
	subnetPrefix  string
}

func (p *ec2Provider) Create(ctx context.Context, claim *v1.NodeClaim) (*v1.NodeClaim, error) {
	requirements := scheduling.NewNodeSelectorRequirementsWithMinValues(claim.Spec.Requirements...)
	for _, instanceType := range p.instanceTypes {
		if !requirements.Get(corev1.LabelInstanceTypeStable).Has(instanceType.Name) {
			continue
		}
		offerings := instanceType.Offerings.Available().Compatible(requirements)
		mutable.Shuffle(offerings)
		for _, offering := range offerings {
			subnets, err := p.ec2.DescribeSubnets(ctx, &ec2.DescribeSubnetsInput{Filters: []types.Filter{
				{Name: aws.String("tag:Name"), Values: []string{p.subnetPrefix + offering.Zone()}},
			}})
			if err != nil {
				return nil, err
			}
			if len(subnets.Subnets) == 0 {
				continue
			}
			reply, err := p.ec2.RunInstances(ctx, &ec2.RunInstancesInput{
				ClientToken:       aws.String(fmt.Sprintf("%s-%s", claim.UID, offering.Zone())),
				LaunchTemplate:    &types.LaunchTemplateSpecification{LaunchTemplateName: &p.template},
				InstanceType:      types.InstanceType(instanceType.Name),
				MinCount:          aws.Int32(1),
				MaxCount:          aws.Int32(1),
				SubnetId:          subnets.Subnets[0].SubnetId,
				TagSpecifications: []types.TagSpecification{{ResourceType: types.ResourceTypeInstance, Tags: p.tags(claim)}},
			})
			if hasCode(err, "InsufficientInstanceCapacity") {
				continue
			}
			if err != nil {
				return nil, err
			}
			return p.toNodeClaim(reply.Instances[0]), nil
		}
	}
	return nil, cloudprovider.NewInsufficientCapacityError(errors.New("no zone has capacity"))
}

// Delete reports "not found" only once the instance is terminated, as the AWS provider does.
func (p *ec2Provider) Delete(ctx context.Context, claim *v1.NodeClaim) error {
	instance, err := p.getInstance(ctx, claim.Status.ProviderID)
	if err != nil || instance.State.Name == types.InstanceStateNameShuttingDown {
		return err
	}
	_, err = p.ec2.TerminateInstances(ctx, &ec2.TerminateInstancesInput{InstanceIds: []string{*instance.InstanceId}})
	return err
}

func (p *ec2Provider) Get(ctx context.Context, providerID string) (*v1.NodeClaim, error) {
	instance, err := p.getInstance(ctx, providerID)
	if err != nil {
		return nil, err
	}
	return p.toNodeClaim(instance), nil
}

func (p *ec2Provider) List(ctx context.Context) ([]*v1.NodeClaim, error) {
	instances, err := p.listInstances(ctx, types.Filter{Name: aws.String("tag-key"), Values: []string{v1.NodePoolLabelKey}})
	return lo.Map(instances, func(instance types.Instance, _ int) *v1.NodeClaim { return p.toNodeClaim(instance) }), err
}

func (p *ec2Provider) getInstance(ctx context.Context, providerID string) (types.Instance, error) {
	instances, err := p.listInstances(ctx, types.Filter{Name: aws.String("instance-id"), Values: []string{path.Base(providerID)}})
	if err != nil {
		return types.Instance{}, err
	}
	if len(instances) == 0 {
		return types.Instance{}, cloudprovider.NewNodeClaimNotFoundError(fmt.Errorf("instance %s is terminated", providerID))
	}
	return instances[0], nil
}

// listInstances returns the cluster's instances that match the filter and are not terminated.
func (p *ec2Provider) listInstances(ctx context.Context, filter types.Filter) ([]types.Instance, error) {
	owned := types.Filter{Name: aws.String("tag:kubernetes.io/cluster/" + p.cluster), Values: []string{"owned"}}
	var instances []types.Instance
	pages := ec2.NewDescribeInstancesPaginator(p.ec2, &ec2.DescribeInstancesInput{Filters: []types.Filter{owned, filter}})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, reservation := range page.Reservations {
			instances = append(instances, reservation.Instances...)
		}
	}
	return lo.Filter(instances, func(instance types.Instance, _ int) bool {
		return instance.State.Name != types.InstanceStateNameTerminated
	}), nil
}

func (p *ec2Provider) tags(claim *v1.NodeClaim) []types.Tag {
	pool := claim.Labels[v1.NodePoolLabelKey]
	tags := map[string]string{"kubernetes.io/cluster/" + p.cluster: "owned", "karpenter.sh/nodeclaim": claim.Name}
	tags[v1.NodePoolLabelKey] = pool
	tags[nodeTemplateTag+"/label/"+v1.NodePoolLabelKey] = pool
	for _, taint := range append([]corev1.Taint{v1.UnregisteredNoExecuteTaint}, claim.Spec.Taints...) {
		tags[nodeTemplateTag+"/taint/"+taint.Key] = fmt.Sprintf("%s:%s", taint.Value, taint.Effect)
	}
	return lo.MapToSlice(tags, func(key, value string) types.Tag { return types.Tag{Key: &key, Value: &value} })
}

func (p *ec2Provider) toNodeClaim(instance types.Instance) *v1.NodeClaim {
	zone := aws.ToString(instance.Placement.AvailabilityZone)
	claim := &v1.NodeClaim{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{
			corev1.LabelTopologyZone: zone,
			v1.CapacityTypeLabelKey:  v1.CapacityTypeOnDemand,
		}},
		Status: v1.NodeClaimStatus{ProviderID: fmt.Sprintf("aws:///%s/%s", zone, *instance.InstanceId)},
	}
	for _, instanceType := range p.instanceTypes {
		if instanceType.Name != string(instance.InstanceType) {
			continue
		}
		for key, requirement := range instanceType.Requirements {
			if requirement.Len() == 1 {
				claim.Labels[key] = requirement.Values()[0]
			}
		}
		claim.Status.Capacity = instanceType.Capacity
		claim.Status.Allocatable = instanceType.Allocatable()
	}
	return claim
}

func hasCode(err error, code string) bool {
	var failure smithy.APIError
	return errors.As(err, &failure) && failure.ErrorCode() == code
}
